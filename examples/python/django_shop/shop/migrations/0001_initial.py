from django.db import migrations, models


def key():
    return models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')


class Migration(migrations.Migration):
    initial = True
    operations = (
        migrations.CreateModel('Order', [('id', key()), ('cents', models.PositiveIntegerField())]),
        migrations.CreateModel(
            'Invoice',
            [
                ('id', key()),
                ('order', models.OneToOneField('shop.Order', on_delete=models.PROTECT)),
                ('cents', models.PositiveIntegerField()),
            ],
        ),
    )
