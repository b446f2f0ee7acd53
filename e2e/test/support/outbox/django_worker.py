from django_shop import call_command

if __name__ == '__main__':
    call_command('gomq_worker')
